using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>All cases, in the order in which they run, with their goals.</summary>
internal static class CaseTable
{
    /// <summary>A cluster with a few hundred nodes.</summary>
    public const int UsualPods = 10_000;

    /// <summary>Kubernetes' documented maximum.</summary>
    public const int ManyPods = 150_000;

    public const string Protobuf = "application/vnd.kubernetes.protobuf";

    private const string Table = "application/json;as=Table;v=v1;g=meta.k8s.io";

    private static readonly ApiRequest Page = new("GET", $"{Pods.All}?limit=500");
    private static readonly ApiRequest Everything = new("GET", Pods.All);

    private static readonly IReadOnlyList<IApiCase> All =
    [
        new RestartCase(),
        new CreateCase(),
        new MemoryCase(),
        new RequestCase("get", "GET", 60) { Request = (index, _) => Pods.Get(index), InFlight = 50 },
        new RequestCase("get-protobuf", "GET, protobuf", 80)
        {
            Request = (index, _) => Pods.Get(index) with { Accept = Protobuf },
            InFlight = 50,
        },
        new RequestCase("get-alone", "GET, one at a time", 100)
        {
            Request = (index, _) => Pods.Get(index),
            InFlight = 1,
        },
        new RequestCase("patch", "strategic merge patch", 400) { Request = Pods.Patch, InFlight = 50 },
        new RequestCase("list-500", "LIST of 500", 4_000) { Request = (_, _) => Page },
        new RequestCase("list-all", "LIST of 10,000", 75_000) { Request = (_, _) => Everything },
        new RequestCase("list-500-protobuf", "LIST of 500, protobuf", 12_000)
        {
            Request = (_, _) => Page with { Accept = Protobuf },
        },
        new RequestCase("list-all-protobuf", "LIST of 10,000, protobuf", 250_000)
        {
            Request = (_, _) => Everything with { Accept = Protobuf },
        },
        new RequestCase("table-500", "table of 500", 12_000) { Request = (_, _) => Page with { Accept = Table } },
        new RequestCase("list-label", "LIST by label, 200 of 10,000", 2_500)
        {
            Request = (index, _) =>
                new ApiRequest("GET", $"{Pods.All}?labelSelector=app%3D{Pods.ApplicationOf(index)}"),
        },
        new LeaseCase(),
        new WatchCase("watch-connections", 1000, 100) { Goal = 15 },
        new WatchCase("watch-connections-calm", 1000, 10),
        new WatchCase("watch-protobuf", 1000, 10) { IsProtobuf = true },
        new WatchCase("watch-streams", 20, 100) { Goal = 8 },
        new WatchCase("watch-streams-calm", 20, 10),
        new TenantCase(),
        new FirstByteCase(),
        new HeadersCase(),
    ];

    public static string Names => string.Join(", ", All.Select(item => item.Name));

    /// <summary>The cases with these names; without names, all that do not take long.</summary>
    /// <exception cref="ArgumentException">A name is unknown.</exception>
    public static IReadOnlyList<IApiCase> Choose(IReadOnlyList<string> names)
    {
        string? unknown = names.FirstOrDefault(name => name != "all" && All.All(item => item.Name != name));
        return unknown is not null
            ? throw new ArgumentException($"there is no case \"{unknown}\"; there are {Names}")
            : [.. All.Where(item => IsChosen(item, names))];
    }

    private static bool IsChosen(IApiCase item, IReadOnlyList<string> names) =>
        names.Count == 0 ? !item.IsLong : names.Contains("all") || names.Contains(item.Name);
}
