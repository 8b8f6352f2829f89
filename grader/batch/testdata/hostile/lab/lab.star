# The lab on which hostile submissions are graded: little work for who behaves.

lab(name = "hostile", title = text("Hostile", "恶意提交"), parts = ["agree.star"], only_harm = True)
