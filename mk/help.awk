# Lists the targets that have a `## description`, wrapped at 100 columns.
# A line `##@ GROUP` sets the group of the targets that follow it in its file.
# The variable `groups` is a regular expression that selects groups; by default, all are listed.

BEGIN { FS = ":.*## " }
FNR == 1 { group = "Other" }
/^##@ / { group = substr($0, 5) }

/^[a-z0-9-]+:.*## / && group ~ groups {
  if (!(group in rows)) order[count++] = group
  rows[group] = rows[group] row("make " $1, $2)
}

END { for (i = 0; i < count; i++) printf "%s%s\n%s", i ? "\n" : "", order[i], rows[order[i]] }

function row(command, description,    words, total, text, line, i) {
  total = split(description, words, " ")
  line = sprintf("  %-26s", command)
  for (i = 1; i <= total; i++) {
    if (length(line " " words[i]) > 100) {
      text = text line "\n"
      line = sprintf("  %-26s", "")
    }
    line = line " " words[i]
  }
  return text line "\n"
}
