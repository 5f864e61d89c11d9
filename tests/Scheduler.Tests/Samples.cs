using System.Text;

namespace Keelson.Scheduler.Tests;

/// <summary>Nodes and pods from short JSON, with single quotes.</summary>
internal static class Samples
{
    private static int _pods;

    /// <param name="name">Also its hostname label.</param>
    /// <param name="cpu">As a quantity.</param>
    /// <param name="labels">"zone=a,disk=ssd"; zone stands for its long name.</param>
    /// <param name="spec">Further fields of the spec: "'unschedulable':true".</param>
    public static Node Node(string name, string cpu = "4", string labels = "", string spec = "")
    {
        IEnumerable<string> all = labels.Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Append($"kubernetes.io/hostname={name}")
            .Select(label => label.Replace("zone=", "topology.kubernetes.io/zone="))
            .Select(label => $"'{label.Replace("=", "':'")}'");
        return (Node)Read(CoreV1Kinds.Node, $$"""
            {'metadata':{'name':'{{name}}','labels':{ {{string.Join(',', all)}} } },'spec':{ {{spec}} },
            'status':{'allocatable':{'cpu':'{{cpu}}','memory':'8Gi','pods':'10'} } }
            """);
    }

    /// <param name="requests">"cpu=500m,memory=1Gi".</param>
    /// <param name="spec">Further fields of the spec.</param>
    /// <param name="labels">"app=web".</param>
    /// <param name="container">Further fields of the container.</param>
    public static Pod Pod(string requests = "", string spec = "", string labels = "app=web", string container = "")
    {
        string name = $"pod-{Interlocked.Increment(ref _pods)}";
        return (Pod)Read(CoreV1Kinds.Pod, $$"""
            {'metadata':{'name':'{{name}}','namespace':'default','uid':'{{name}}','labels':{ {{Map(labels)}} } },
            'spec':{ {{(spec.Length == 0 ? "" : spec + ",")}} 'schedulerName':'default-scheduler','containers':[
            { {{(container.Length == 0 ? "" : container + ",")}} 'name':'main','image':'sloop:1',
            'resources':{'requests':{ {{Map(requests)}} } } }]} }
            """);
    }

    public static T Read<T>(string json)
        where T : KubernetesObject, IDescribedKind => (T)Read(T.Definition, json);

    private static string Map(string text) => string.Join(
        ',', text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(pair => $"'{pair.Replace("=", "':'")}'"));

    private static ApiDocument Read(KindDescription kind, string json) =>
        ObjectJson.Read(kind, Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    private static class CoreV1Kinds
    {
        public static KindDescription Node => Objects.CoreV1.Node.Definition;

        public static KindDescription Pod => Objects.CoreV1.Pod.Definition;
    }
}
