namespace Keelson.Compatibility.KeysV2;

/// <summary>Requests whose responses are compared.</summary>
internal static class KeysRequests
{
    /// <summary>Each write is made to each of these, in a tree that is made anew.</summary>
    private static readonly string[] Paths =
    [
        "/t/file", "/t/empty", "/t/full", "/t/full/inner", "/t/none", "/t/none/deep", "/t/file/below", "/t/_hidden", "",
    ];

    private static readonly string[] Writes =
    [
        "PUT value=new",
        "PUT value=",
        "PUT value=new&ttl=100",
        "PUT value=new&ttl=",
        "PUT dir=true",
        "PUT dir=true&ttl=100",
        "PUT dir=true&prevExist=true",
        "PUT dir=true&prevExist=true&ttl=100",
        "PUT dir=true&prevExist=false",
        "PUT value=new&prevExist=true",
        "PUT value=new&prevExist=false",
        "PUT value=new&prevValue=1",
        "PUT value=new&prevValue=other",
        "PUT value=new&prevIndex=1",
        "PUT value=new&prevIndex=1&prevValue=other",
        "PUT value=new&prevIndex=0",
        "PUT value=new&prevExist=true&prevValue=1",
        "PUT value=new&prevExist=false&prevValue=1",
        "PUT refresh=true&ttl=100",
        "PUT refresh=true&ttl=100&prevExist=true",
        "PUT refresh=true&ttl=100&prevValue=1",
        "PUT value=new&noValueOnSuccess=true",
        "POST value=new",
        "POST dir=true",
        "DELETE ",
        "DELETE dir=true",
        "DELETE recursive=true",
        "DELETE recursive=true&dir=true",
        "DELETE prevValue=1",
        "DELETE prevValue=other",
        "DELETE prevIndex=1",
    ];

    /// <summary>
    /// etcd 3.5 answers 500 to these for a directory, although its documentation renews TTLs of directories so.
    /// </summary>
    private static readonly string[] Renewals =
    [
        "PUT dir=true&prevExist=true", "PUT dir=true&prevExist=true&ttl=100", "PUT refresh=true&ttl=100&prevExist=true",
    ];

    /// <summary>What the paths above refer to.</summary>
    private static readonly string[] Tree =
    [
        "DELETE /v2/keys/t?recursive=true",
        "PUT /v2/keys/t/file value=1",
        "PUT /v2/keys/t/empty dir=true",
        "PUT /v2/keys/t/full/inner value=1&ttl=1000",
        "PUT /v2/keys/t/_hidden value=1",
    ];

    public static readonly string[] Single =
    [
        "GET /v2/keys",
        "GET /v2/keys/",
        "GET /v2/keys/none",
        "GET /v2/keys/none/deeper",
        "HEAD /v2/keys/s",
        "HEAD /v2/keys/none",
        "HEAD /v2/keys/s?wait=true",
        "PATCH /v2/keys/s",
        "PUT /v2/keys/s value=<a>%26\"b\"%5C%0A%09%01%7F%C3%A9%E2%80%A8",
        "PUT /v2/keys/s value=%FF%FE",
        "PUT /v2/keys/s?value=query value=body",
        "PUT /v2/keys/s?value=query",
        "PUT /v2/keys/s {\"value\":1}",
        "PUT /v2/keys/s value=a;b",
        "PUT /v2/keys/s value=%zz",
        "PUT /v2/keys/s value=a&value=b",
        "PUT /v2/keys/s ttl=x",
        "PUT /v2/keys/s ttl=-1",
        "PUT /v2/keys/s ttl=99999999999999999999",
        "PUT /v2/keys/long value=1&ttl=9223372037",
        "PUT /v2/keys/s prevIndex=x",
        "PUT /v2/keys/s prevIndex=",
        "PUT /v2/keys/s prevValue=",
        "PUT /v2/keys/s prevExist=maybe",
        "PUT /v2/keys/s prevExist=",
        "PUT /v2/keys/s refresh=maybe",
        "PUT /v2/keys/s refresh=true",
        "PUT /v2/keys/s refresh=true&value=x&ttl=1",
        "PUT /v2/keys/s refresh=false&value=x",
        "PUT /v2/keys/s wait=true",
        "PUT /v2/keys/s recursive=1&sorted=t&quorum=F&stream=False&value=flags",
        "PUT /v2/keys/s recursive=yes",
        "PUT /v2/keys/s sorted=2",
        "PUT /v2/keys/s quorum=",
        "PUT /v2/keys/s stream=x",
        "PUT /v2/keys/s dir=x",
        "PUT /v2/keys/s noValueOnSuccess=x",
        "GET /v2/keys/s?waitIndex=x",
        "GET /v2/keys/s?wait=x",
        "GET /v2/keys/s?quorum=true",
        "GET /v2/keys/s?sorted=true&recursive=true",
        "PUT /v2/keys/with%20space%2Fslash value=1",
        "GET /v2/keys/with%20space/slash",
        "GET /v2/keys/with%20space?recursive=true",
        "PUT /v2/keys/plus+sign value=1+2",
        "PUT /v2/keys/%E2%82%AC/%C3%A4 value=1",
        "GET /v2/keys/%E2%82%AC",
        "PUT /v2/keys/a//b value=1",
        "PUT /v2/keys/a/../b value=1",
        "PUT /v2/keys/slash/ value=1",
        "GET /v2/keys/slash",
        "GET /v2/keysandmore",
        "GET /v2/nothing",
        "GET /v2",
        "GET /v2/",
        "POST /v2/machines",
        "GET /v2/stats/nothing",
        "POST /v2/stats/store",
        "POST /v2/stats/leader",
        "PATCH /v2/members",
        "GET /v2/members/nothing",
        "POST /v2/members value=1",
        "POST /v2/members {\"peerURLs\":[]}",
        "POST /v2/members {\"peerURLs\":[\"nothing\"]}",
        "POST /v2/members {}",
        "DELETE /v2/members",
        "DELETE /v2/members/xyz",
        "DELETE /v2/members/12",
        "PUT /v2/members/12 {\"peerURLs\":[\"http://127.0.0.1:1\"]}",
        "PUT /v2/members/12 value=1",
        "GET /v2/auth/enable",
        "GET /v2/auth/users",
        "GET /v2/auth/roles",
        "GET /v2/auth/users/nobody",
        "GET /v2/auth/roles/nothing",
        "POST /v2/auth/enable",
        "PUT /v2/auth/enable",
        "DELETE /v2/auth/enable",
        "GET /v2/auth/roles/root",
        "GET /v2/auth/roles/",
        "GET /v2/auth/users/a/b",
        "POST /v2/auth/users",
        "GET /v2/auth/nothing",
    ];

    /// <summary>Waits that are answered at once, when the tree has the index 1,200 and then these changes.</summary>
    public static readonly string[] Waits =
    [
        "PUT /v2/keys/w/a value=1",
        "PUT /v2/keys/w/b value=2",
        "PUT /v2/keys/w/a value=3&ttl=500",
        "PUT /v2/keys/w/a refresh=true&ttl=600&prevExist=true",
        "PUT /v2/keys/other value=4",
        "DELETE /v2/keys/w?recursive=true",
        "GET /v2/keys/w/a?wait=true&waitIndex=1201",
        "GET /v2/keys/w/a?wait=true&waitIndex=1202",
        "GET /v2/keys/w/a?wait=true&waitIndex=1204",
        "GET /v2/keys/w?wait=true&waitIndex=1201",
        "GET /v2/keys/w?wait=true&waitIndex=1202&recursive=true",
        "GET /v2/keys/?wait=true&waitIndex=1205&recursive=true",
        "GET /v2/keys/w/a?wait=true&waitIndex=1",
        "GET /v2/keys/w/a?wait=true&waitIndex=207",
        "GET /v2/keys/_advance?wait=true&waitIndex=208",
        "PUT /v2/keys/e value=1&ttl=1",
        "GET /v2/keys/e?wait=true&waitIndex=1208",
    ];

    /// <summary>Waits, each with the change that ends it.</summary>
    public static readonly (string Wait, string Change)[] LiveWaits =
    [
        ("GET /v2/keys/l?wait=true", "PUT /v2/keys/l value=1"),
        ("GET /v2/keys/l?wait=true", "DELETE /v2/keys/l"),
        ("GET /v2/keys/l?wait=true&recursive=true", "POST /v2/keys/l value=2"),
        ("GET /v2/keys/?wait=true&recursive=true", "PUT /v2/keys/l/b value=2&ttl=100"),
    ];

    /// <summary>Every write to every path, each followed by a look at the whole tree.</summary>
    public static IEnumerable<string> Matrix() =>
        from path in Paths
        from write in Writes
        where path is not ("/t/empty" or "/t/full") || !Renewals.Contains(write)
        let parts = write.Split(' ', 2)
        let request = parts[0] == "DELETE"
            ? $"DELETE /v2/keys{path}?{parts[1]}"
            : $"{parts[0]} /v2/keys{path} {parts[1]}"
        from step in (string[])[.. Tree, request, "GET /v2/keys/t?recursive=true&sorted=true", "GET /v2/keys/t/_hidden"]
        select step;
}
