using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.AppsV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// kubernetes, pkg/registry/apps/daemonset/strategy.go. An early version had a field that counted changes of the
/// template. Today's version keeps it as an annotation for old clients (pkg/apis/apps/v1/conversion.go).
/// </summary>
internal sealed class DaemonSetStrategy : StatusStrategy<DaemonSet>
{
    public const string TemplateGeneration = "deprecated.daemonset.template.generation";

    public DaemonSetStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        HasGeneration = true;
    }

    public override void AddConversionDefaults(KubernetesObject value) =>
        (value.Metadata.Annotations ??= []).TryAdd(TemplateGeneration, "0");

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        base.PrepareCreate(value, request);
        Write(value, Math.Max(1, Read(value)));
    }

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        bool isSame = ((DaemonSet)value).Spec.Template.DeepEquals(((DaemonSet)before).Spec.Template);
        Write(value, Read(before) + (isSame ? 0 : 1));
    }

    /// <summary>A status update carries metadata, possibly without the annotation.</summary>
    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject after = base.PrepareStatus(value, before);
        Write(after, Read(before));
        return after;
    }

    private static long Read(KubernetesObject value) =>
        value.Metadata.Annotations?.TryGetValue(TemplateGeneration, out string? text) == true
        && long.TryParse(text, CultureInfo.InvariantCulture, out long number)
            ? number
            : 0;

    private static void Write(KubernetesObject value, long number) =>
        (value.Metadata.Annotations ??= [])[TemplateGeneration] = number.ToString(CultureInfo.InvariantCulture);
}
