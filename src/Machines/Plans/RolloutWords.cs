namespace Keelson.Machines.Plans;

/// <summary>What messages say of an upgrade, each beside what they say of a change of settings.</summary>
internal sealed class RolloutWords(Release release)
{
    public const string ByHand = "as \"Upgrade by hand\" in the manual says";

    public string Title => Choose($"upgrade to {release.Version}", $"change of {release.Version}");

    public string Question => Choose("Upgrade?", "Change it?");

    public string Checking => Choose("the machines fetch the new program, which checks them", "the machines check it");

    public string Refusal => Choose($"{release.Version} cannot run", "the change does not work");

    public string Needless => Choose(
        $"All machines that take part run {release.Version} already.",
        "The cluster has stored it. No machine needs a restart for that.");

    public string Turn => Choose("upgrading", "restarting");

    public string Done => Choose($"The cluster runs {release.Version}.", $"The {Title} is done.");

    public string Previous => Choose("previous program", "previous settings");

    public string AbsentFate => Choose("upgraded when it is back", "changed when it is back");

    public string Effects => release.ChangesNetwork
        ? "Pods keep running, but cannot talk between changed and unchanged nodes."
        : Choose("Pods keep running, and the Kubernetes version stays.", "Pods keep running.");

    public string FateOf(string version) => Choose($"from {version}", "restarts if the change concerns it");

    public string ObstacleOf(string member, string reason) => Choose(
        $"{member} cannot be upgraded from here, because {reason}. No node may be newer than it, so upgrade it first, "
            + ByHand,
        $"{member} cannot take settings from its cluster, because {reason}");

    private string Choose(string ofUpgrade, string ofSettings) => release.IsProgram ? ofUpgrade : ofSettings;
}
