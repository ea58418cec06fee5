- name: Manual
  href: ../../docs/
- name: .NET API
  href: ../../artifacts/manual/api/
