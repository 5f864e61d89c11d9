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

    protected override void Check(CronJob value, FieldFaults errors)
    {
        FieldPath job = Spec.Child("jobTemplate").Child("spec");
        JobSpec spec = value.Spec.JobTemplate.Spec;
        JobSpecRules.Check(spec, job, errors);
        if (spec.Selector is { } selector)
        {
            errors.Invalid(
                job.Child("selector"),
                FieldValue.Of(selector, LabelSelector.WriteJson),
                "`selector` will be auto-generated");
        }

        if (spec.ManualSelector == true)
        {
            errors.NotSupported(job.Child("manualSelector"), true, "nil", "false");
        }
    }

    protected override void CheckNew(CronJob value, FieldFaults errors)
    {
        int start = errors.Count;
        CheckSchedule(value.Spec, null, errors);
        CheckZone(value.Spec.TimeZone, Spec.Child("timeZone"), errors);
        Check(value, errors);
        CheckRest(value, start, errors);
        if (value.Metadata.Name.Length > NameLengthMax)
        {
            errors.Invalid(
                FieldPath.Of("metadata", "name"),
                value.Metadata.Name,
                $"must be no more than {NameLengthMax} characters");
        }
    }

    protected override void CheckChange(CronJob value, CronJob before, FieldFaults errors)
    {
        int start = errors.Count;
        CheckSchedule(value.Spec, before.Spec, errors);
        if (value.Spec.TimeZone != before.Spec.TimeZone)
        {
            CheckZone(value.Spec.TimeZone, Spec.Child("timeZone"), errors);
        }

        Check(value, errors);
        CheckRest(value, start, errors);
    }

    private static void CheckSchedule(CronJobSpec spec, CronJobSpec? before, FieldFaults errors)
    {
        FieldPath field = Spec.Child("schedule");
        if (spec.Schedule.Length == 0)
        {
            errors.Required(field);
            return;
        }

        errors.InvalidIf(field, spec.Schedule, ValidateOwnZone(spec.Schedule) ?? ScheduleText.Validate(spec.Schedule));
        if (!spec.Schedule.Contains("TZ", StringComparison.Ordinal))
        {
            return;
        }

        if (before?.Schedule.Contains("TZ", StringComparison.Ordinal) != true)
        {
            errors.Invalid(
                field, spec.Schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
        }
        else if (spec.TimeZone is not null)
        {
            errors.Invalid(
                field, spec.Schedule, "cannot use both timeZone field and TZ or CRON_TZ in schedule");
        }
    }

    private static string? ValidateOwnZone(string schedule) =>
        schedule.Split(' ', 2)[0].Split('=', 2) is ["TZ" or "CRON_TZ", not ("" or "Local") and var zone]
        && !TimeZoneNames.Contains(zone)
            ? $"provided bad location {zone}: unknown time zone {zone}"
            : null;

    private static void CheckZone(string? zone, FieldPath field, FieldFaults errors)
    {
        if (zone?.Length == 0)
        {
            errors.Invalid(field, "", "timeZone must be nil or non-empty string");
        }
        else if (string.Equals(zone, "Local", StringComparison.OrdinalIgnoreCase))
        {
            errors.Invalid(
                field,
                zone,
                "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
        }

        if (zone is not (null or "" or "Local") && !TimeZoneNames.Contains(zone))
        {
            errors.Invalid(field, zone, $"unknown time zone {zone}");
        }
    }
}
