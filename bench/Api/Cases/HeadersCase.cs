using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>The first selector makes the server read the headers of all pods; later requests use them.</summary>
internal sealed class HeadersCase : IApiCase
{
    private const double SecondsGoal = 3;
    private const double MegabytesGoal = 60;

    public string Name => "headers";

    public bool IsLong => true;

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.ManyPods);
        ProcessSample before = await server.SettleAsync();
        // The first pod matches, so nearly all of the work is building the table of headers.
        string first = Pods.ApplicationOf(0);
        await server.Connections[0].SendAsync(
            new ApiRequest("GET", $"{Pods.All}?limit=1&labelSelector=app%3D{first}"));
        ProcessSample after = await server.SettleAsync();
        double megabytes = (after.ResidentBytes - before.ResidentBytes) / 1e6;
        return
        [
            new Figure(Name, "CPU of reading 150,000 headers", after.CpuSeconds - before.CpuSeconds, "s")
            {
                Goal = SecondsGoal,
            },
            new Figure(Name, "RSS that it adds", megabytes, "MB") { Goal = MegabytesGoal },
        ];
    }
}
