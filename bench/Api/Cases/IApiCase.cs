using Keelson.Bench.Api.Reports;
using Keelson.Bench.Api.Servers;

namespace Keelson.Bench.Api.Cases;

/// <summary>A common API server operation, and the goal for its cost.</summary>
internal interface IApiCase
{
    /// <summary>Name on the command line.</summary>
    string Name { get; }

    /// <summary>Takes minutes, so it only runs on request.</summary>
    bool IsLong => false;

    /// <summary>False if the case does not measure a loaded server, so that a restart could change nothing.</summary>
    bool HasControl => true;

    Task<IReadOnlyList<Figure>> MeasureAsync(Stage stage);
}
