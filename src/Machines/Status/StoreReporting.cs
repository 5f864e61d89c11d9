using Keelson.ApiServer;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;

namespace Keelson.Machines.Status;

/// <summary>Lets an API server tell what <c>keelson status</c> knows of the store.</summary>
internal static class StoreReporting
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public static Func<Task<StoreReport>> OfMaster(string directory, ClusterSettings cluster, TimeProvider time) =>
        () => ReportAsync(
            new StoreSurvey(directory, MachineFile.Find(directory), cluster, Timeout, time) { AsksMachines = false });

    public static Func<Task<StoreReport>> Of(ExternalStoreOptions store, TimeProvider time) =>
        () => ReportAsync(new StoreSurvey("", null, ClusterSettings.Default, Timeout, time) { External = store });

    private static async Task<StoreReport> ReportAsync(StoreSurvey survey)
    {
        StoreFacts facts = await survey.RunAsync();
        return new StoreReport(
            [.. facts.Members.Select(
                static member => new StoreMemberReport(member.Name, member.Error?.Text, member.IsLearner))])
        {
            IsExternal = facts.IsExternal,
            Leader = facts.Leader,
            Alarms = facts.Alarms,
            UsedBytes = facts.UsedBytes,
            QuotaBytes = facts.QuotaBytes,
        };
    }
}
