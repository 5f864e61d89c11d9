using Keelson.Controllers.Loop;

namespace Keelson.Controllers;

/// <summary>How a controller is started.</summary>
/// <param name="Account">The service account in kube-system that it works as.</param>
/// <param name="Create">Creates the controller, with what it watches.</param>
internal sealed record ControllerRole(
    string Account, Func<Watches, ControllerHostOptions, IController> Create)
{
    /// <summary>Chooses how its queue follows a clock that a test advances.</summary>
    public Func<TimeProvider, TimeProvider> ClockOf { get; init; } = static time => time;
}
