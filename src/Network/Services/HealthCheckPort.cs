namespace Keelson.Network.Services;

/// <summary>What a load balancer learns at a service's health-check node port.</summary>
internal sealed record HealthCheckPort(int Port, string Namespace, string Name, int LocalEndpoints);
