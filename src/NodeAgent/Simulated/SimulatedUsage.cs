using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.NodeAgent.Simulated;

/// <summary>What simulated containers pretend to use, as the page /stats/summary of a node has it.</summary>
internal static class SimulatedUsage
{
    /// <param name="running">The containers that run.</param>
    public static byte[] Summarize(IReadOnlyList<SimulatedContainer> running) => Encoding.UTF8.GetBytes(new JsonObject
    {
        ["node"] = Sum("", running),
        ["pods"] = new JsonArray([.. running.GroupBy(static container => container.Status.PodUid).Select(Summarize)]),
    }.ToJsonString());

    private static JsonObject Summarize(IGrouping<string, SimulatedContainer> pod) => new()
    {
        ["podRef"] = new JsonObject { ["uid"] = pod.Key },
        ["containers"] = new JsonArray([.. pod.Select(static container => Sum(container.Status.Name, [container]))]),
    };

    private static JsonObject Sum(string name, IReadOnlyList<SimulatedContainer> all) => new()
    {
        ["name"] = name,
        ["cpu"] = new JsonObject
        {
            ["usageNanoCores"] =
                long.CreateSaturating(all.Sum(static container => container.Behaviour.Cpu.MilliValue * 1e6)),
        },
        ["memory"] = new JsonObject
        {
            ["workingSetBytes"] =
                long.CreateSaturating(all.Sum(static container => (double)container.Behaviour.Memory.Value)),
        },
    };
}
