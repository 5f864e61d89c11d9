using Keelson.Objects.BatchV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Schedules;

namespace Keelson.Validation.Batch;

/// <summary>kubernetes, pkg/apis/batch/validation: ValidateCronJobCreate, ValidateCronJobUpdate.</summary>
internal sealed class CronJobRules : RulesOf<CronJob>
{
    /// <summary>The controller appends 11 characters to form the names of jobs.</summary>
    private const int NameLengthMax = 52;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(CronJob value, FieldFaults faults)
    {
        FieldPath job = Spec.Child("jobTemplate").Child("spec");
        JobSpec spec = value.Spec.JobTemplate.Spec;
        JobSpecRules.Check(spec, job, faults);
        if (spec.Selector is { } selector)
        {
            faults.Invalid(
                job.Child("selector"),
                FieldValue.Of(selector, LabelSelector.WriteJson),
                "`selector` will be auto-generated");
        }

        if (spec.ManualSelector == true)
        {
            faults.NotSupported(job.Child("manualSelector"), true, "nil", "false");
        }
    }

    protected override void CheckNew(CronJob value, FieldFaults faults)
    {
        int start = faults.Count;
        CheckSchedule(value.Spec, null, faults);
        CheckZone(value.Spec.TimeZone, Spec.Child("timeZone"), faults);
        Check(value, faults);
        CheckRest(value, start, faults);
        if (value.Metadata.Name.Length > NameLengthMax)
        {
            faults.Invalid(
                FieldPath.Of("metadata", "name"),
                value.Metadata.Name,
                $"must be no more than {NameLengthMax} characters");
        }
    }

    protected override void CheckChange(CronJob value, CronJob before, FieldFaults faults)
    {
        int start = faults.Count;
        CheckSchedule(value.Spec, before.Spec, faults);
        if (value.Spec.TimeZone != before.Spec.TimeZone)
        {
            CheckZone(value.Spec.TimeZone, Spec.Child("timeZone"), faults);
        }

        Check(value, faults);
        CheckRest(value, start, faults);
    }

    private static void CheckSchedule(CronJobSpec spec, CronJobSpec? before, FieldFaults faults)
    {
        FieldPath field = Spec.Child("schedule");
        if (spec.Schedule.Length == 0)
        {
            faults.Required(field);
            return;
        }

        faults.InvalidIf(field, spec.Schedule, ScheduleText.FaultOf(spec.Schedule));
        if (!spec.Schedule.Contains("TZ", StringComparison.Ordinal))
        {
            return;
        }

        if (before?.Schedule.Contains("TZ", StringComparison.Ordinal) != true)
        {
            faults.Invalid(
                field, spec.Schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
        }
        else if (spec.TimeZone is not null)
        {
            faults.Invalid(
                field, spec.Schedule, "cannot use both timeZone field and TZ or CRON_TZ in schedule");
        }
    }

    private static void CheckZone(string? zone, FieldPath field, FieldFaults faults)
    {
        if (zone?.Length == 0)
        {
            faults.Invalid(field, "", "timeZone must be nil or non-empty string");
        }
        else if (string.Equals(zone, "Local", StringComparison.OrdinalIgnoreCase))
        {
            faults.Invalid(
                field,
                zone,
                "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
        }
        else if (zone is not null && !TimeZoneNames.Contains(zone))
        {
            faults.Invalid(field, zone, $"unknown time zone {zone}");
        }
    }
}
