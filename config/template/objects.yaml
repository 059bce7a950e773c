# Your own objects, such as class parameters and RoleBindings. Give each its namespace, and separate them with ---.
