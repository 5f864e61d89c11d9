using Keelson.Objects.AutoscalingV2;

namespace Keelson.Validation.Autoscaling;

/// <summary>Metrics of autoscalers (kubernetes, pkg/apis/autoscaling/validation: validateMetricSpec).</summary>
internal static class MetricRules
{
    private const string NoResource = "must specify a resource name";
    private const string EitherResource = "must set either a target raw value or a target utilization";
    private const string BothResource = "may not set both a target raw value and a target utilization";

    private static readonly string[] Types = ["ContainerResource", "External", "Object", "Pods", "Resource"];

    public static void Check(MetricSpec metric, FieldPath field, FieldFaults errors)
    {
        if (metric.Type.Length == 0)
        {
            errors.Required(field.Child("type"), "must specify a metric source type");
        }

        if (!Types.Contains(metric.Type))
        {
            // Upstream reports the type and the missing source.
            errors.NotSupported(field.Child("type"), metric.Type, Types);
            errors.NotSupported(field.Child("type"), metric.Type, Types);
        }

        (string Name, string Type, Action<FieldPath>? Check)[] sources =
        [
            ("object", "Object", metric.Object is { } single ? path => CheckObject(single, path, errors) : null),
            ("external", "External", metric.External is { } other ? path => CheckExternal(other, path, errors) : null),
            ("pods", "Pods", metric.Pods is { } pods ? path => CheckPods(pods, path, errors) : null),
            ("resource", "Resource", metric.Resource is { } resource
                ? path => CheckResource(resource.Name, resource.Target, path, errors)
                : null),
            ("containerResource", "ContainerResource", metric.ContainerResource is { } part
                ? path => CheckContainer(part, path, errors)
                : null),
        ];
        (string Name, string Type, Action<FieldPath>? Check)[] present =
            [.. sources.Where(source => source.Check is not null)];
        if (present.Length > 0)
        {
            present[0].Check!(field.Child(present[0].Name));
        }

        foreach ((string name, string type, Action<FieldPath>? check) in sources)
        {
            if (type == metric.Type && check is null)
            {
                errors.Required(field.Child(name), "must populate information for the given metric source");
            }
            else if (type != metric.Type && check is not null && present.Length > 1)
            {
                errors.Forbidden(field.Child(name), "must populate the given metric source only");
            }
        }
    }

    private static void CheckObject(ObjectMetricSource source, FieldPath field, FieldFaults errors)
    {
        FieldPath target = field.Child("target");
        ScaleTargetRules.CheckReference(
            source.DescribedObject.Kind, source.DescribedObject.Name, field.Child("describedObject"), errors);
        ScaleTargetRules.CheckVersion(
            source.DescribedObject.ApiVersion, false, field.Child("describedObject"), errors);
        CheckIdentifier(source.Metric, field.Child("metric"), errors);
        CheckTarget(source.Target, target, errors);
        if (source.Target is { Value: null, AverageValue: null })
        {
            errors.Required(target.Child("averageValue"), "must set either a target value or averageValue");
        }
    }

    private static void CheckExternal(ExternalMetricSource source, FieldPath field, FieldFaults errors)
    {
        FieldPath target = field.Child("target");
        CheckIdentifier(source.Metric, field.Child("metric"), errors);
        CheckTarget(source.Target, target, errors);
        if (source.Target is { Value: null, AverageValue: null })
        {
            errors.Required(
                target.Child("averageValue"), "must set either a target value for metric or a per-pod target");
        }
        else if (source.Target is { Value: not null, AverageValue: not null })
        {
            errors.Forbidden(
                target.Child("value"), "may not set both a target value for metric and a per-pod target");
        }
    }

    private static void CheckPods(PodsMetricSource source, FieldPath field, FieldFaults errors)
    {
        CheckIdentifier(source.Metric, field.Child("metric"), errors);
        CheckTarget(source.Target, field.Child("target"), errors);
        if (source.Target.AverageValue is null)
        {
            errors.Required(
                field.Child("target").Child("averageValue"), "must specify a positive target averageValue");
        }
    }

    private static void CheckContainer(ContainerResourceMetricSource source, FieldPath field, FieldFaults errors)
    {
        FieldPath name = field.Child("name");
        FieldPath container = field.Child("container");
        if (source.Name.Length > 0)
        {
            ResourceRules.CheckContainerName(source.Name, name, errors);
        }

        if (source.Container.Length == 0)
        {
            errors.Required(container, "must specify a container");
        }
        else
        {
            errors.InvalidIf(container, source.Container, Names.FaultsOfDnsLabel(source.Container));
        }

        CheckResource(source.Name, source.Target, field, errors);
    }

    private static void CheckResource(string name, MetricTarget target, FieldPath field, FieldFaults errors)
    {
        if (name.Length == 0)
        {
            errors.Required(field.Child("name"), NoResource);
        }

        FieldPath fieldPath = field.Child("target");
        CheckTarget(target, fieldPath, errors);
        if (target is { AverageUtilization: null, AverageValue: null })
        {
            errors.Required(fieldPath.Child("averageUtilization"), EitherResource);
        }
        else if (target is { AverageUtilization: not null, AverageValue: not null })
        {
            errors.Forbidden(fieldPath.Child("averageValue"), BothResource);
        }
    }

    private static void CheckIdentifier(MetricIdentifier metric, FieldPath field, FieldFaults errors)
    {
        if (metric.Name.Length == 0)
        {
            errors.Required(field.Child("name"), "must specify a metric name");
        }
        else
        {
            errors.InvalidIf(field.Child("name"), metric.Name, Names.FaultsOfPathSegment(metric.Name));
        }
    }

    private static void CheckTarget(MetricTarget target, FieldPath field, FieldFaults errors)
    {
        FieldPath type = field.Child("type");
        if (target.Type.Length == 0)
        {
            errors.Required(type, "must specify a metric target type");
        }

        if (target.Type is not ("Utilization" or "Value" or "AverageValue"))
        {
            errors.Invalid(type, target.Type, "must be either Utilization, Value, or AverageValue");
        }

        if (target.Value is { } value && value <= default(Quantity))
        {
            errors.Invalid(field.Child("value"), value, "must be positive");
        }

        if (target.AverageValue is { } average && average <= default(Quantity))
        {
            errors.Invalid(field.Child("averageValue"), average, "must be positive");
        }

        if (target.AverageUtilization < 1)
        {
            errors.Invalid(field.Child("averageUtilization"), target.AverageUtilization, "must be greater than 0");
        }
    }
}
