namespace Keelson.Hosting.Flags;

/// <summary>The names of the flags that are also looked up in units and in a machine's files.</summary>
internal static class FlagNames
{
    public const string AdvertiseAddress = "--advertise-address";
    public const string ApiPort = "--api-port";
    public const string Arbiter = "--arbiter";
    public const string AutoReplace = "--auto-replace";
    public const string BindAddress = "--bind-address";
    public const string ClusterDns = "--cluster-dns";
    public const string DataDirectory = "--data-dir";
    public const string Dns = "--dns";
    public const string DisableControllers = "--disable-controllers";
    public const string DisableScheduler = "--disable-scheduler";
    public const string EncryptionFile = "--encryption-provider-config";
    public const string GatewayApi = "--gateway-api";
    public const string Ingress = "--ingress-controller";
    public const string KeepPods = "--keep-pods";
    public const string NetworkPolicy = "--network-policy";
    public const string NodeIP = "--node-ip";
    public const string NodeName = "--hostname-override";
    public const string OwnSettings = "--own-settings";
    public const string SimulatedNodes = "--simulated-nodes";
    public const string PeerPort = "--peer-port";
    public const string PodNetwork = "--pod-network";
    public const string PodRanges = "--cluster-cidr";
    public const string PublicAddress = "--public-address";
    public const string Runtime = "--container-runtime-endpoint";
    public const string SecretsEncryption = "--secrets-encryption";
    public const string ServiceRanges = "--service-cluster-ip-range";
    public const string StoreCAFile = "--etcd-cafile";
    public const string StoreCertificateFile = "--etcd-certfile";
    public const string StoreKeyFile = "--etcd-keyfile";
    public const string StoreUrls = "--store-endpoints";
    public const string TakeOver = "--take-over-runtime";
    public const string Validation = "--validation";
    public const string BalancerRange = "--load-balancer-range";
    public const string VirtualIP = "--api-virtual-ip";
}
