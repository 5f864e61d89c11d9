namespace Keelson.Compatibility.Processes;

/// <summary>Paths of the real programs, which eng/peers.sh installs, and the behaviour if they are missing.</summary>
internal static class PeerPrograms
{
    private const string WithoutPeers = "KEELSON_WITHOUT_PEERS";
    private const string StoreProgramVariable = "KEELSON_PROGRAM";

    public static string Root { get; } = FindRoot();

    public static string Etcd => Require("bin/etcd");

    /// <summary>Debian's systemd unit for it.</summary>
    public static string EtcdUnit => Require("etcd/usr/lib/systemd/system/etcd.service");

    public static string Etcdctl => Require("bin/etcdctl");

    public static string OldEtcdctl => Require("bin/etcdctl-3.4");

    public static string Etcdutl => Require("bin/etcdutl");

    public static string Prometheus => Require("bin/prometheus");

    public static string Promtool => Require("bin/promtool");

    /// <summary>The name of a second version of kubectl; null if this system has none.</summary>
    public static string? NewerKubectl =>
        File.Exists(Path.Combine(Root, ".peers/bin/kubectl-1.33")) ? "kubectl-1.33" : null;

    /// <summary>The folder that has the Kubernetes provider.</summary>
    public static string OpenTofuProviders => RequireFromCondaForge("deployers/plugins");

    public static string FromCondaForge(string name) => RequireFromCondaForge($"forge/bin/{name}");

    /// <summary>A program that <c>eng/peers.sh --deployers</c> fetches.</summary>
    public static string Deployer(string name) => RequireFromCondaForge($"deployers/bin/{name}");

    public static string Kubectl(string name) => Require($"bin/{name}");

    /// <summary>Debian's own Python, for which its etcd3 package is installed.</summary>
    public static string Python => "/usr/bin/python3";

    public static string PythonPath => Path.Combine(Require("python"), "usr/lib/python3/dist-packages");

    public static string Node => "node";

    /// <summary>The official Kubernetes client for JavaScript.</summary>
    public static string JavaScriptClient => Require("node/node_modules/@kubernetes/client-node/dist/index.js");

    /// <summary>The usual client of etcd for JavaScript.</summary>
    public static string JavaScriptEtcdClient => Require("node/node_modules/etcd3/lib/index.js");

    public static string TestData(string name) => Path.Combine(Root, "tests/Compatibility/testdata", name);

    /// <summary>
    /// The words that start our program with these arguments: the one that an environment variable names, native or for
    /// the runtime, or the newest build in artifacts.
    /// </summary>
    public static string[] Keelson(params IEnumerable<string> arguments)
    {
        string? program = Environment.GetEnvironmentVariable(StoreProgramVariable);
        if (string.IsNullOrEmpty(program))
        {
            program = FindBuild();
        }

        Assert.That(
            program, Is.Not.Null, $"keelson is not built: build src/Cli, or name a program in {StoreProgramVariable}");
        return program!.EndsWith(".dll", StringComparison.Ordinal)
            ? ["dotnet", program, .. arguments]
            : [program, .. arguments];
    }

    private static string? FindBuild()
    {
        string outputs = Path.Combine(Root, "artifacts/bin/Keelson.Cli");
        return Directory.Exists(outputs)
            ? Directory.EnumerateFiles(outputs, "keelson.dll", SearchOption.AllDirectories)
                .OrderByDescending(File.GetLastWriteTimeUtc)
                .FirstOrDefault()
            : null;
    }

    /// <summary>A path below .peers. If it is missing, the test fails or, on request, is ignored.</summary>
    private static string Require(string name)
    {
        string path = Path.Combine(Root, ".peers", name);
        if (!Path.Exists(path))
        {
            if (Environment.GetEnvironmentVariable(WithoutPeers) == "1")
            {
                Assert.Ignore($"{WithoutPeers} is set");
            }

            Assert.Fail($"real peers are missing ({name} is not in .peers): run eng/peers.sh, "
                + $"or set {WithoutPeers}=1 to ignore the tests that need them");
        }

        return path;
    }

    /// <summary>A path below .peers. Without micromamba, which fetches it, the test is ignored.</summary>
    private static string RequireFromCondaForge(string name)
    {
        string path = Path.Combine(Root, ".peers", name);
        if (!Path.Exists(path))
        {
            Assert.Ignore("eng/peers.sh needs micromamba for the programs of conda-forge");
        }

        return path;
    }

    private static string FindRoot()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Store.sln")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new InvalidOperationException("these tests run inside the repository");
    }
}
