namespace Keelson.Bench.ScaleOut;

/// <param name="CpuMicroseconds">Per call, of the three instances and the server together.</param>
internal sealed record Turn(string Load, string Deployment, double PerSecond, double CpuMicroseconds);
