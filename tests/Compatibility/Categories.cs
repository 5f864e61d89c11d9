// Nearly every test here starts a real peer, such as etcd or kubectl.
[assembly: Category("System")]
