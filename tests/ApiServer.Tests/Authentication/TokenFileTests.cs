using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Goal: token files of kube-apiserver are read in the same way, and errors name the line.</summary>
public sealed class TokenFileTests
{
    [TestCase("t,ann,7", "ann", "7", "system:authenticated")]
    [TestCase("t,ann,", "ann", "", "system:authenticated")]
    [TestCase("t,ann,7,developers", "ann", "7", "developers system:authenticated")]
    [TestCase("t, ann, 7, \"a, b\"", "ann", "7", "a b system:authenticated")]
    [TestCase("t,\"Ann \"\"A.\"\" Li\",7", "Ann \"A.\" Li", "7", "system:authenticated")]
    public async Task Line_NamesUserAndGroups(string line, string name, string uid, string groups)
    {
        UserInfo? user = (await new TokenFile(["", line]).FindAsync("t", [], CancellationToken.None))?.User;
        Assert.That((user?.Name, user?.Uid), Is.EqualTo((name, uid)));
        Assert.That(user!.Groups, Is.EqualTo(groups.Split(' ')));
    }

    [TestCase("secret,ann")]
    [TestCase("secret,,7")]
    public void WrongLine_IsNamed_ButNotItsToken(string line)
    {
        FormatException error = Assert.Throws<FormatException>(() => _ = new TokenFile(["first,ann,7", line]));
        Assert.That(error.Message, Does.StartWith("line 2 of the token file").And.Not.Contain("secret"));
    }

    [Test]
    public async Task EmptyToken_IsSkipped_AndTheLastOfTwoWins()
    {
        var file = new TokenFile([",bob,6", "t,ann,7", "t,joe,8"]);
        Assert.That(await file.FindAsync("", [], CancellationToken.None), Is.Null);
        Assert.That((await file.FindAsync("t", [], CancellationToken.None))?.User?.Name, Is.EqualTo("joe"));
    }
}
