using Keelson.Client;

namespace Keelson.Chaos.Kubernetes;

/// <summary>One API server, with a client that sends each request once.</summary>
internal interface IApiServer
{
    string Name { get; }

    ApiClient Api { get; }
}
