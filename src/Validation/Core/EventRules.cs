using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation/events.go: legacyValidateEvent.</summary>
internal sealed class EventRules : RulesOf<Event>
{
    protected override void Check(Event value, FieldFaults errors)
    {
        bool isNew = value.EventTime is not null;
        EventTextRules.CheckNamespace(value.Metadata.Namespace, value.InvolvedObject.Namespace, isNew, errors);
        if (isNew)
        {
            EventTextRules.CheckReporter(
                "reportingComponent", value.ReportingComponent, value.ReportingInstance, errors);
            EventTextRules.CheckText(value.Action, value.Reason, value.Message, errors);
        }
    }
}
