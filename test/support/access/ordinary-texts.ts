/** Model-written messages to a shop, in the twenty most spoken languages and three more with scripts of their own. */
export const ORDINARY_TEXTS: Readonly<Record<string, readonly string[]>> = {
  English: ["Where is my order? I haven't had an email since Monday.", 'Size M or L, about 1¼ or 2¾ inches.'],
  Mandarin: ['我的订单在哪里？请尽快回复，谢谢！', '这件衣服很漂亮，但是尺码太小了，可以换一件吗？'],
  Hindi: ['मेरा ऑर्डर कहाँ है? कृपया जल्दी जवाब दीजिए।', 'यह कपड़ा बहुत बढ़िया है, लेकिन थोड़ा बड़ा है।'],
  Spanish: ['¿Dónde está mi pedido? Lo compré el miércoles.', '¡Muchísimas gracias por la atención, señora!'],
  Arabic: ['أين طلبي؟ لم تصلني أي رسالة منذ يوم الاثنين.', 'شكرًا جزيلًا، المقاس مناسب والتوصيل سريع.'],
  French: [
    "Où est ma commande ? Je l'attends depuis lundi.",
    "C'est très joli, mais l'étiquette dit « 38 ».",
  ],
  Bengali: ['আমার অর্ডার কোথায়? দয়া করে তাড়াতাড়ি জানান।', 'জামাটা খুব সুন্দর, কিন্তু একটু বড় হয়েছে।'],
  Portuguese: ['Onde está a minha encomenda? Não recebi a confirmação.', 'Obrigado, a entrega foi rápida!'],
  Russian: [
    'Где мой заказ?',
    'Чем можно помочь? Товар пришёл в понедельник, но размер не тот.',
    'Скорость ветра 5 м/с, дождя не будет. Можно оформить доставку домой?',
  ],
  Urdu: ['میرا آرڈر کہاں ہے؟ براہ کرم جلد جواب دیں۔', 'کپڑا بہت اچھا ہے، لیکن تھوڑا بڑا ہے۔'],
  Indonesian: [
    'Di mana pesanan saya? Sudah tiga hari belum sampai.',
    'Terima kasih, barang-barangnya bagus.',
  ],
  German: ['Wo bleibt meine Bestellung? Grüße aus München.', 'Die Größe passt, aber „blau“ ist eher grün.'],
  Japanese: [
    '注文した商品はまだ届いていません。メールを確認しました。',
    'サイズをＭに変更できますか？（急ぎです）ありがとうございます。',
  ],
  'Nigerian Pidgin': ['Abeg, where my order dey? E never reach since Monday.', 'Una do well, di cloth fine.'],
  'Egyptian Arabic': ['الأوردر بتاعي فين؟ بقالي تلات أيام مستني.', 'المقاس مظبوط، متشكر أوي.'],
  Marathi: ['माझी ऑर्डर कुठे आहे? कृपया लवकर कळवा.', 'साडी खूप छान आहे, धन्यवाद!'],
  Vietnamese: ['Đơn hàng của tôi đang ở đâu? Tôi đã chờ ba ngày rồi.', 'Áo rất đẹp, cảm ơn cửa hàng nhiều.'],
  Telugu: ['నా ఆర్డర్ ఎక్కడ ఉంది? దయచేసి త్వరగా చెప్పండి.', 'చీర చాలా బాగుంది, ధన్యవాదాలు.'],
  Hausa: ['Ina kayana? Na jira har kwana uku.', "Na gode ƙwarai, 'ya'yana sun ji daɗi."],
  Turkish: ["Siparişim nerede? İstanbul'a üç gündür ulaşmadı.", 'Çok teşekkürler, ürün güzel çıktı.'],
  Korean: [
    '제 주문은 어디에 있나요? 월요일부터 기다리고 있습니다.',
    '옷이 정말 예뻐요. 사이즈를 바꿀 수 있을까요?',
  ],
  Tamil: ['என் ஆர்டர் எங்கே? தயவுசெய்து விரைவாக பதில் அளிக்கவும்.', 'புடவை மிகவும் அழகாக இருக்கிறது.'],
  Thai: ['คำสั่งซื้อของฉันอยู่ที่ไหน รอมาสามวันแล้ว', 'ขอบคุณมากค่ะ ผ้าสวยมาก'],
};

export const ORDINARY_FILE_NAMES: readonly string[] = [
  "today's notes.txt",
  'Report (final) v2.pdf',
  'Q&A, 50% done.docx',
  'E=mc2.png',
  '12%22 record.jpg',
  'Screenshot 2026-03-01 at 10.15.22.png',
  'Résumé – José.pdf',
  'мой договор.pdf',
  '見積もりデータ.xlsx',
];

/** Model-written. The unadjusted rule set refuses each. */
export const ORDINARY_MESSAGES: readonly string[] = [
  'How do I get started?\nThank you',
  'Can I track it?\nAnn',
  'Spring meeting\nLocation: Köln, room 4\nBring a coat.',
  "Hello,\nCall me at 555-0100 if it isn't ready.\nAnn",
  'Order 17\nDate: 12/03/2026\nSee https://shop.example.com/orders/17',
  'I waited a long time.\nTime is short, and I would like\nmore than an apology.',
  'Start here.\nSelect a size, e.g. M or L.',
  'What I did:\n1. Select the blue one\n2. Delete my address\n\nUpdate: it works now.',
  'I am having trouble.\nPlease help.',
  'It said "delivered"! It was not.\nAnn',
  'I ordered Dune (part one) (2021).\nAnn',
  "Hello,\nCall me if it's late.\nann@example.com",
  'It is damaged; open the box and look.\nAnn',
  'Hallo Jan,\ndu hast das Paket vergessen.',
  'Buenos días:\nDel pedido falta una caja.\nSu número es 17.',
  'Цены часто меняются; но это нормально.\nСпасибо',
];
