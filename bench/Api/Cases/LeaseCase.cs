using System.Globalization;
using System.Text;
using Keelson.Bench.Api.Clients;
using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>Nodes renew their leases, as kubelets do.</summary>
internal sealed class LeaseCase : IApiCase
{
    private const int Leases = 1000;
    private const double RenewalsPerSecond = 1000;
    private const double GoalPercent = 25;
    private const string Collection = $"/apis/coordination.k8s.io/v1/namespaces/{Policy.LeaseNamespace}/leases";

    private readonly string[] _versions = new string[Leases];

    public string Name => "lease";

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.UsualPods);
        long renewals = Math.Max(Leases, (long)(stage.CpuSeconds * RenewalsPerSecond * 100 / GoalPercent));
        RequestLoad load = new(server.Connections)
        {
            InFlight = server.Connections.Count,
            Rate = RenewalsPerSecond,
        };
        await load.RunAsync(0, Leases, CreateAsync);
        LoadCost spent = await server.MeasureWarmAsync(() => load.RunAsync(0, renewals, RenewAsync));

        // Computed from the cost per renewal: a busy machine that sends fewer must not make the server look faster.
        double percent = spent.MicrosecondsEach * RenewalsPerSecond / 1e6 * 100;
        Figure figure = new(Name, "1,000 lease renewals a second", percent, "% of a core") { Goal = GoalPercent };
        return [figure.With(spent.Latencies)];
    }

    private static ReadOnlyMemory<byte> Write(long number, string version) => Encoding.UTF8.GetBytes(
        $$$"""
        {"kind":"Lease","apiVersion":"coordination.k8s.io/v1","metadata":{"name":"node-{{{number}}}",
        "namespace":"{{{Policy.LeaseNamespace}}}","resourceVersion":"{{{version}}}","ownerReferences":[{
        "apiVersion":"v1","kind":"Node","name":"node-{{{number}}}","uid":"6c2b5a7e-0000-4d5b-9d3f-3a1f0b9c2d11"}]},
        "spec":{"holderIdentity":"node-{{{number}}}","leaseDurationSeconds":40,
        "renewTime":"{{{DateTime.UtcNow.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture)}}}"}}
        """);

    private async Task CreateAsync(ApiConnection connection, long index) => _versions[index] = ObjectVersion.First(
        await connection.ReadAsync(new ApiRequest("POST", Collection) { Body = Write(index, "") }));

    private async Task RenewAsync(ApiConnection connection, long index)
    {
        long number = index % Leases;
        ApiRequest request = new("PUT", $"{Collection}/node-{number}") { Body = Write(number, _versions[number]) };
        _versions[number] = ObjectVersion.First(await connection.ReadAsync(request));
    }
}
