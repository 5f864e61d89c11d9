using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Events in the form of events.k8s.io/v1, which has other names for the same fields (kubernetes, pkg/apis/events/v1).
/// </summary>
internal sealed class EventView(ServedKind stored) : ObjectView(Objects.EventsV1.Event.Definition, stored)
{
    /// <summary>Events written through the core group need not follow the stricter rules of this one.</summary>
    public override bool HasRules => true;

    public override KubernetesObject FromStored(KubernetesObject value)
    {
        var one = (Event)value;
        return new Objects.EventsV1.Event
        {
            Metadata = one.Metadata,
            EventTime = one.EventTime,
            Series = one.Series is not { } series ? null : new Objects.EventsV1.EventSeries
            {
                Count = series.Count,
                LastObservedTime = series.LastObservedTime,
            },
            ReportingController = one.ReportingComponent,
            ReportingInstance = one.ReportingInstance,
            Action = one.Action,
            Reason = one.Reason,
            Regarding = one.InvolvedObject,
            Related = one.Related,
            Note = one.Message,
            Type = one.Type,
            DeprecatedSource = one.Source,
            DeprecatedFirstTimestamp = one.FirstTimestamp,
            DeprecatedLastTimestamp = one.LastTimestamp,
            DeprecatedCount = one.Count,
        };
    }

    public override ApiResult<KubernetesObject> ToStored(KubernetesObject served, KubernetesObject? before)
    {
        var one = (Objects.EventsV1.Event)served;
        return new Event
        {
            Metadata = one.Metadata,
            EventTime = one.EventTime,
            Series = one.Series is not { } series ? null : new EventSeries
            {
                Count = series.Count,
                LastObservedTime = series.LastObservedTime,
            },
            ReportingComponent = one.ReportingController,
            ReportingInstance = one.ReportingInstance,
            Action = one.Action,
            Reason = one.Reason,
            InvolvedObject = one.Regarding,
            Related = one.Related,
            Message = one.Note,
            Type = one.Type,
            Source = one.DeprecatedSource,
            FirstTimestamp = one.DeprecatedFirstTimestamp,
            LastTimestamp = one.DeprecatedLastTimestamp,
            Count = one.DeprecatedCount,
        };
    }
}
