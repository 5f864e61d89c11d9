using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Event = Keelson.Objects.EventsV1.Event;

namespace Keelson.Validation.Core;

/// <summary>
/// kubernetes, pkg/apis/core/validation/events.go: ValidateEventCreate, ValidateEventUpdate. Only the series can
/// change.
/// </summary>
internal sealed class EventsV1Rules : RulesOf<Event>
{
    protected override void Check(Event value, FieldFaults errors)
    {
        bool isNew = value.EventTime is not null;
        EventTextRules.CheckNamespace(value.Metadata.Namespace, value.Regarding.Namespace, isNew, errors);
        if (isNew)
        {
            EventTextRules.CheckReporter(
                "reportingController", value.ReportingController, value.ReportingInstance, errors);
            EventTextRules.CheckText(value.Action, value.Reason, value.Note, errors);
        }
    }

    protected override void CheckNew(Event value, FieldFaults errors)
    {
        CheckWhole(value, errors);
        CheckSeries(value, errors);
        if (value.EventTime is null)
        {
            errors.Required(FieldPath.Of("eventTime"));
        }

        if (value.Type is not ("Normal" or "Warning"))
        {
            errors.Invalid(FieldPath.Of("type"), "", $"has invalid value: {value.Type}");
        }

        ReadOnlySpan<(string Name, bool IsSet)> old =
        [
            ("firstTimestamp", value.DeprecatedFirstTimestamp is not null),
            ("lastTimestamp", value.DeprecatedLastTimestamp is not null),
            ("count", value.DeprecatedCount != 0),
            ("source", value.DeprecatedSource is not { Component: "", Host: "" }),
        ];
        foreach ((string name, bool isSet) in old)
        {
            if (isSet)
            {
                errors.Invalid(FieldPath.Of(name), "", "needs to be unset");
            }
        }
    }

    protected override void CheckChange(Event value, Event before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (value.Series is not null && !value.Series.DeepEquals(before.Series))
        {
            CheckSeries(value, errors);
        }

        if (!value.Regarding.DeepEquals(before.Regarding))
        {
            errors.Immutable(
                FieldPath.Of("involvedObject"), FieldValue.Of(value.Regarding, ObjectReference.WriteJson));
        }

        ReadOnlySpan<(string Name, string Text, string Before)> texts =
        [
            ("reason", value.Reason, before.Reason),
            ("message", value.Note, before.Note),
            ("type", value.Type, before.Type),
            ("action", value.Action, before.Action),
            ("reportingController", value.ReportingController, before.ReportingController),
            ("reportingInstance", value.ReportingInstance, before.ReportingInstance),
        ];
        foreach (((string name, FieldValue now), (_, FieldValue old)) in OthersOf(value).Zip(OthersOf(before)))
        {
            if (now != old)
            {
                FieldFaults target = name == "eventTime" ? errors : errors.Strict;
                target.Immutable(FieldPath.Of(name), now);
            }
        }

        if (!ObjectReference.AreEqual(value.Related, before.Related))
        {
            errors.Immutable(FieldPath.Of("related"), FieldValue.Of(value.Related, ObjectReference.WriteJson));
        }

        foreach ((string name, string text, string old) in texts)
        {
            if (text != old)
            {
                errors.Immutable(FieldPath.Of(name), text);
            }
        }
    }

    private static void CheckSeries(Event value, FieldFaults errors)
    {
        if (value.Series?.Count < 2)
        {
            errors.Invalid(FieldPath.Of("series.count"), "", "should be at least 2");
        }

        if (value.Series is { LastObservedTime: null })
        {
            errors.Required(FieldPath.Of("series.lastObservedTime"));
        }
    }

    private static (string Name, FieldValue Value)[] OthersOf(Event value) =>
    [
        ("source", FieldValue.Of(value.DeprecatedSource, Objects.CoreV1.EventSource.WriteJson)),
        ("firstTimestamp", FieldValue.FromTime(value.DeprecatedFirstTimestamp)),
        ("lastTimestamp", FieldValue.FromTime(value.DeprecatedLastTimestamp)),
        ("count", FieldValue.FromNullable(value.DeprecatedCount)),
        ("eventTime", value.EventTime is { } time ? Rfc3339.InMicroseconds(time) : null),
    ];
}
