- name: Manual
  href: manual/
  topicHref: ../../README.md
- name: API
  href: ../../artifacts/docs/
  topicHref: libraries.md
- name: Changelog
  href: ../../CHANGELOG.md
