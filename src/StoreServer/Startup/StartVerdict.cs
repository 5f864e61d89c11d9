using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Startup;

/// <summary>The file "verdict": another member has shown that this one must not go on as who it was.</summary>
/// <param name="Witness">Where that member responded; null if this one saw it by itself.</param>
internal sealed record StartVerdict(StartCase Case, string Reason, EndpointUrl? Witness)
{
    public const string FileName = "verdict";

    /// <summary>Whether the member's whole generation is over, and not only its ID.</summary>
    public bool EndsGeneration => Case is StartCase.FalseStart or StartCase.LeftOut or StartCase.Superseded;

    public static StartVerdict Of(StartDecision decision) => new(decision.Case, decision.Reason, decision.Witness?.Url);

    /// <summary>Null if there is none, or if it is about the directory's previous member.</summary>
    public static StartVerdict? Read(IMemberNotes notes, MemberOrigin? origin)
    {
        if (notes.Read(FileName) is not [var name, var reason, var witness, var subject, ..]
            || !Enum.TryParse(name, out StartCase found) || (origin is not null && subject != SubjectOf(origin)))
        {
            return null;
        }

        return new StartVerdict(found, reason, PeerUrls.Parse([witness])?[0]);
    }

    /// <summary>The verdict on a member that may be running; null if there is none.</summary>
    public static StartVerdict? Find(string directory) => Read(new FolderNotes(directory), origin: null);

    public void Write(IMemberNotes notes, MemberOrigin? origin) =>
        notes.Write(FileName, $"{Case}", Reason.ReplaceLineEndings(" "), $"{Witness}", SubjectOf(origin));

    private static string SubjectOf(MemberOrigin? origin) => $"{origin?.Identity.Member} {origin?.Generation.Id:x}";
}
