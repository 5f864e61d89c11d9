using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Compatibility.Kubectl;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Deployers;

/// <summary>
/// A cluster with simulated nodes, and a copy of one tool's folder in testdata/deployers. Every such folder describes
/// the same five objects, named "pilot" in the namespace "harbour", with the variables "tide" and "replicas".
/// </summary>
internal sealed class DeployerRun : IDisposable
{
    private const string Kinds = "configmap,secret,service,deployment,berth";

    private readonly string _program;
    private readonly string _folder;
    private readonly ApiServerProcess _server;

    /// <param name="program">The name of the tool's executable.</param>
    /// <param name="files">The name of its folder.</param>
    public DeployerRun(string program, string files)
    {
        _program = PeerPrograms.Deployer(program);
        _server = ApiServerProcess.StartWithNodes();
        _folder = Directory.CreateTempSubdirectory("keelson-deployer-").FullName;
        Subprocess.Run("cp", "-R", PeerPrograms.TestData($"deployers/{files}/."), _folder).RequireSuccess();
        File.Copy(_server.AdminKubeconfig, Path.Combine(_folder, "kubeconfig"));
        Kubectl("create", "-f", PeerPrograms.TestData("deployers/berths.yaml"));
        Kubectl("wait", "crd/berths.harbour.example", "--for=condition=Established");
    }

    /// <summary>Runs the tool, requires success and returns its output.</summary>
    public string Run(params string[] arguments)
    {
        var start = new ProcessStartInfo(_program, arguments) { WorkingDirectory = _folder };
        // The developer's own variables, such as KUBE_HOST or HELM_KUBEAPISERVER, could name a real cluster.
        start.Environment.Clear();
        start.Environment["PATH"] = $"{Path.GetDirectoryName(_program)}:/usr/bin:/bin";
        start.Environment["KUBECONFIG"] = Path.Combine(_folder, "kubeconfig");
        start.Environment["HOME"] = _folder;
        start.Environment["TMPDIR"] = _folder;
        // Ansible refuses to start with another encoding.
        start.Environment["LC_ALL"] = "C.UTF-8";
        return Subprocess.Run(start).RequireSuccess();
    }

    public string Kubectl(params string[] arguments) => _server.Kubectl(["--namespace=harbour", .. arguments]);

    /// <summary>Does not wait, because the tool itself has to wait for the rollout.</summary>
    public void AssertDeployed(string tide, int replicas)
    {
        Dictionary<string, JsonNode> objects = ReadObjects();
        JsonNode settings = objects["ConfigMap"]["data"]!;
        JsonNode deployment = objects["Deployment"];
        JsonNode container = deployment["spec"]!["template"]!["spec"]!["containers"]![0]!;
        using (Assert.EnterMultipleScope())
        {
            Assert.That((string?)settings["tide"], Is.EqualTo(tide));
            Assert.That((string?)settings["warning"], Is.EqualTo(tide == "low" ? "shallow" : null));
            Assert.That(
                (string?)objects["Secret"]["data"]!["tide"],
                Is.EqualTo(Convert.ToBase64String(Encoding.UTF8.GetBytes(tide))));
            Assert.That((string?)objects["Service"]["spec"]!["clusterIP"], Does.StartWith("10."));
            Assert.That((string?)objects["Berth"]["spec"]!["tide"], Is.EqualTo(tide));
            Assert.That((string?)container["image"], Is.EqualTo($"localhost/pilot:{tide}"));
            Assert.That((int?)deployment["status"]!["updatedReplicas"], Is.EqualTo(replicas));
            Assert.That((int?)deployment["status"]!["availableReplicas"], Is.GreaterThanOrEqualTo(replicas));
        }
    }

    /// <summary>The UIDs, which show whether a tool has replaced an object instead of changing it.</summary>
    public string[] ReadUids() => [.. ReadObjects().Values.Select(static item => $"{item["metadata"]!["uid"]}")];

    /// <summary>
    /// The resource version of each object. The Deployment has its generation instead, because its controller may still
    /// write the status while old pods stop.
    /// </summary>
    public string[] ReadVersions() =>
    [
        .. ReadObjects().Select(static pair =>
            $"{pair.Key} {pair.Value["metadata"]![pair.Key == "Deployment" ? "generation" : "resourceVersion"]}"),
    ];

    public void AssertDestroyed()
    {
        Assert.That(Kubectl("get", Kinds, "pilot", "--ignore-not-found", "--output=name"), Is.Empty);
        Kubectl("wait", "pods", "--selector=app=pilot", "--for=delete");
    }

    public void Dispose()
    {
        _server.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private Dictionary<string, JsonNode> ReadObjects() =>
        JsonNode.Parse(Kubectl("get", Kinds, "pilot", "--output=json"))!["items"]!.AsArray()
            .ToDictionary(static item => (string)item!["kind"]!, static item => item!);
}
