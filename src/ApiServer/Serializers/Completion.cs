using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Serializers;

/// <summary>Why an object is finished.</summary>
internal sealed record Completion(string Reason, string Message)
{
    /// <summary>
    /// Null if it is not finished. Only pods have this (kubernetes, pkg/printers/internalversion: printPod).
    /// </summary>
    public static Completion? Of(KubernetesObject value) => (value as Pod)?.Status.Phase switch
    {
        "Succeeded" => new Completion("Succeeded", "The pod has completed successfully."),
        "Failed" => new Completion("Failed", "The pod failed."),
        _ => null,
    };
}
