using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;
using Keelson.Processes;

namespace Keelson.Chaos.Masters.Homes;

/// <summary>What users do with kubectl that makes one master call the node of one probe pod.</summary>
internal sealed class NodeCalls(Kubectl kubectl, TestMachine master, Pod pod)
{
    private const string NamespaceFlag = $"--namespace={ProbePods.NamespaceName}";
    private const string Objects = $"/api/v1/namespaces/{ProbePods.NamespaceName}";

    private readonly string _node = pod.Spec.NodeName!;
    private readonly string _pod = pod.Metadata.Name!;

    private string Greeting => ProbePods.GreetingOf(_node);

    /// <summary>Repeats each of logs, exec, top and a webhook until it works.</summary>
    /// <exception cref="TimeoutException">One does not; the message has what it printed.</exception>
    public async Task AwaitMainAsync()
    {
        await AwaitAsync(Greeting, "logs", _pod);
        await AwaitAsync(Greeting, "exec", _pod, "--", "cat", "/tmp/name");
        await AwaitAsync($"denied the request: {Greeting}", "create", "configmap", _node, "--dry-run=server");
        await AwaitAsync("MEMORY(bytes)", "top", "pod", _pod);
    }

    /// <summary>The same for the proxies, an aggregated API and port-forward.</summary>
    public async Task AwaitOthersAsync()
    {
        await AwaitAsync(Greeting, "get", "--raw", $"{Objects}/pods/{_pod}:{ProbePods.Port}/proxy/name");
        await AwaitAsync(Greeting, "get", "--raw", $"{Objects}/services/{_node}:{ProbePods.Port}/proxy/name");
        await AwaitAsync(Greeting, "get", "--raw", $"/apis/{ExtensionPods.GroupOf(_node)}/v1/greetings");
        await Polling.UntilAsync($"port-forward reaches {_node} through {master.Name}", ForwardsAsync);
    }

    /// <summary>Waits until the pod can open a connection to the Service kubernetes.</summary>
    public Task AwaitApiServiceAsync() => AwaitAsync(
        "is open", "exec", _pod, "--", "sh", "-c", "busybox nc -w 2 kubernetes.default 443 -e echo && echo is open");

    private Task AwaitAsync(string expected, params string[] words) =>
        Polling.UntilAsync($"kubectl {string.Join(' ', words)} works through {master.Name}", async _ =>
        {
            string found = await kubectl.ReadAsync(master, [NamespaceFlag, .. words]);
            return found.Contains(expected, StringComparison.Ordinal) ? true : throw new IOException(found);
        });

    private async Task<bool> ForwardsAsync(CancellationToken cancellation)
    {
        string[] line = kubectl.LineOf(master, NamespaceFlag, "port-forward", _pod, $":{ProbePods.Port}");
        using var forwarder = new ChildProcess(new(line[0], line[1..]));
        string said = await forwarder.WaitForLineAsync("Forwarding from 127").WaitAsync(cancellation);
        string address = said.Split(' ')[2];
        using var http = new HttpClient();
        return (await http.GetStringAsync(new Uri($"http://{address}/name"), cancellation)).Trim() == Greeting;
    }
}
