namespace Keelson.ApiServer.Requests;

/// <param name="Value">Null if there is no such object. It is shared and must not be changed.</param>
internal sealed record Found<T>(T? Value)
    where T : KubernetesObject;
