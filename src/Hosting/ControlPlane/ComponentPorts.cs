namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// Where a master serves the metrics of its controllers and scheduler; by default as Kubernetes does.
/// </summary>
internal sealed record ComponentPorts(int Controllers = 10257, int Scheduler = 10259);
