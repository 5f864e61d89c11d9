using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>What filling a server costs.</summary>
internal sealed class CreateCase : IApiCase
{
    private const double GoalMicroseconds = 250;

    public string Name => "create";

    public bool HasControl => false;

    public async Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage)
    {
        PodServer server = await stage.ServeAsync(CaseTable.UsualPods);
        Figure figure = new(Name, "create a pod", server.FillCost.MicrosecondsEach, "us") { Goal = GoalMicroseconds };
        return [figure.With(server.FillCost.Latencies)];
    }
}
