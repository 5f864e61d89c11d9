using System.Diagnostics;

namespace Keelson.Operators.Running;

/// <summary>Traces reconciles.</summary>
internal static class ReconcileSpans
{
    private static readonly ActivitySource Source = new(OperatorMetrics.Name);

    /// <summary>Null, without any allocation, if nobody listens.</summary>
    public static Activity? Start(IReconcileLoop loop, KubernetesObject resource)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        TagList tags = OperatorMetrics.TagsOf(loop);
        tags.Add("keelson.operator.object", ObjectKey.Of(resource).ToString());
        string verb = resource.Metadata.DeletionTimestamp is null ? "reconcile" : "finalize";
        return Source.StartActivity($"{verb} {loop.Kind.Name}", ActivityKind.Internal, default(ActivityContext), tags);
    }

    public static void SetFailure(this Activity span, Exception failure) => span
        .SetStatus(ActivityStatusCode.Error, failure.Message)
        .SetTag("error.type", failure.GetType().FullName)
        .AddException(failure);
}
