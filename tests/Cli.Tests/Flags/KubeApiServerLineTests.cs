using System.CommandLine;
using Keelson.ApiServer;
using Keelson.Cli.Commands;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: each flag of kube-apiserver is honoured, only tunes, or is refused by its name.</summary>
internal sealed class KubeApiServerLineTests
{
    [Test]
    public void FlagsOfKubeadm_AreHonoured()
    {
        ApiServerOptions options = Read("""
            --advertise-address=192.0.2.1 --allow-privileged=true --authorization-mode=Node,RBAC --client-ca-file=ca
            --enable-admission-plugins=NodeRestriction --enable-bootstrap-token-auth=true --etcd-cafile=e
            --etcd-certfile=e.crt --etcd-keyfile=e.key --etcd-servers=https://127.0.0.1:2379
            --kubelet-client-certificate=k.crt --kubelet-client-key=k.key
            --kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname --proxy-client-cert-file=p.crt
            --proxy-client-key-file=p.key --requestheader-allowed-names=front-proxy-client
            --requestheader-client-ca-file=p --requestheader-extra-headers-prefix=X-Remote-Extra-
            --requestheader-group-headers=X-Remote-Group --requestheader-username-headers=X-Remote-User
            --secure-port=6443 --service-account-issuer=https://kubernetes.default.svc.cluster.local
            --service-account-key-file=sa.pub --service-account-signing-key-file=sa.key
            --service-cluster-ip-range=10.96.0.0/12 --tls-cert-file=a.crt --tls-private-key-file=a.key
            """);
        Assert.That(options.KeyFiles, Is.EqualTo(new KeyFileOptions
        {
            Serving = ("a.crt", "a.key"),
            ClientCAs = "ca",
            TokenKey = "sa.key",
            NodeClient = ("k.crt", "k.key"),
            FrontProxy = ("p.crt", "p.key"),
        }));
        Assert.That($"{options.Listen}", Is.EqualTo("0.0.0.0:6443"));
        Assert.That(options.Admission.Disabled, Is.Empty);
        Assert.That(options is { TrustsUnknownNodes: true, Access.AllowsBootstrapTokens: true });
    }

    [Test]
    public void SyntaxAndDefaults_AreUpstreams()
    {
        ApiServerOptions options = Read("""
            --secure_port 1 --secure-port 2 --anonymous-auth=F --profiling -v 4 -v2 --watch-cache=0 --token-auth-file=
            --service-account-issuer a --service-account-issuer b --etcd-prefix /registry
            --feature-gates=kube:JobManagedBy=true,SELinuxMount=false --feature-gates NodeSwap=false
            --runtime-config=api/alpha=false,apps/v1 --kubelet-certificate-authority=ca
            """);
        Assert.That(options.Listen.Port, Is.EqualTo(2));
        Assert.That(options.History, Is.Null, "it neither records a history nor deletes that of other servers");
        Assert.That(options.Access.ServiceAccounts.Issuers, Is.EqualTo(["a", "b"]));
        Assert.That(options.Admission.Disabled, Is.EqualTo(["NodeRestriction"]));
        Assert.That(options is { TokenFile: null, TrustsUnknownNodes: false, Admission.AllowsPrivileged: false });
        Assert.That(options.Access is { AllowsAnonymous: false, AllowsBootstrapTokens: false });
    }

    [TestCase("apps/v1", false)]
    [TestCase("resource.k8s.io/v1beta2=true", true)]
    [TestCase("api/alpha=false,resource.k8s.io/v1beta2", true)]
    [TestCase("resource.k8s.io/v1beta2=true,resource.k8s.io/v1beta2=false", false)]
    public void BetaDevices_AreServedOnRequest(string settings, bool isServed) =>
        Assert.That(Read($"--runtime-config={settings}").ServesBetaDevices, Is.EqualTo(isServed));

    [TestCase("--tracing-config-file x", "--tracing-config-file is a flag of kube-apiserver that")]
    [TestCase("--etcd-prefix=/other", "--etcd-prefix can only be /registry")]
    [TestCase("--enable-logs-handler", "--enable-logs-handler can only be false")]
    [TestCase("--insecure-port=0", "unknown flag: --insecure-port")]
    [TestCase("--allow-privileged false", "takes only flags, not \"false\"")]
    [TestCase("--allow-privileged=no", "--allow-privileged takes true or false")]
    [TestCase("--secure-port", "flag needs an argument: --secure-port")]
    [TestCase("--tls-cert-file=a", "--tls-private-key-file go together")]
    [TestCase("--tls-cipher-suites=ROT13", "--tls-cipher-suites ROT13: ")]
    [TestCase("--feature-gates=JobManagedBy=true,SELinuxMount=true", "SELinuxMount=true: Keelson does not have")]
    [TestCase("--feature-gates=WatchList=false", "WatchList=false: Keelson cannot turn")]
    [TestCase("--feature-gates=Warp=true", "Warp=true: Keelson knows no such")]
    [TestCase("--feature-gates=WatchList", "expected NAME=true")]
    [TestCase("--runtime-config=api/all=true", "--runtime-config api/all=true: ")]
    [TestCase("--runtime-config=resource.k8s.io/v1beta1", "of the others only resource.k8s.io/v1beta2")]
    [TestCase("--runtime-config=resource.k8s.io/v1beta2/deviceclasses", "v1beta2, as a whole")]
    [TestCase("--runtime-config=resource.k8s.io/v1beta2/deviceclasses=false", "v1beta2, as a whole")]
    [TestCase("--runtime-config=batch/v1/jobs=false", "--runtime-config batch/v1/jobs=false: ")]
    [TestCase("--enable-admission-plugins=Priority,PodSecurityPolicy", "PodSecurityPolicy: no such plugin")]
    [TestCase("--enable-admission-plugins=Priority --disable-admission-plugins=Priority", "Priority is in both")]
    public void Flag_ThatCannotBeHonoured_IsNamed(string line, string error) =>
        Assert.That(() => Read(line), Throws.TypeOf<FormatException>().With.Message.Contain(error));

    private static ApiServerOptions Read(string line)
    {
        ParseResult flags = Program.CreateCommands().Parse(KubeApiServerLine.Translate(line.Split()));
        return flags.Errors is [var first, ..]
            ? throw new FormatException(first.Message)
            : ApiServerFlags.ReadOptions(flags, certificates: null, components: null);
    }
}
